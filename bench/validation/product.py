"""The toolkit and the gateway's validation, as programs."""

import dataclasses
import pathlib
import subprocess
from typing import Any

Json = dict[str, Any]


def document(version: str, bodies: list[Json], schemas: Json) -> Json:
    """One operation for each schema of `bodies`."""
    return {
        "openapi": version,
        "info": {"title": "Bench", "version": "1"},
        "x-wso2-basePath": "/bench",
        "x-wso2-disable-security": True,
        "x-wso2-production-endpoints": {"urls": ["http://backend"]},
        "components": {"schemas": schemas},
        "paths": {
            f"/p{i}": {"post": {"requestBody": {"content": {"application/json": {"schema": body}}}, "responses": {}}}
            for i, body in enumerate(bodies)
        },
    }


def ref(name: str) -> Json:
    return {"$ref": f"#/components/schemas/{name}"}


@dataclasses.dataclass
class Product:
    toolkit: str
    engine: str
    folder: pathlib.Path

    def compile_command(self, text: str) -> list[str]:
        (self.folder / "documents").mkdir(exist_ok=True)
        (self.folder / "documents/bench.json").write_text(text)
        (self.folder / "conf.yaml").write_text("settings: {validateRequests: true}\n")
        return [
            self.toolkit,
            "compile",
            "--swagger",
            f"{self.folder}/documents",
            "--conf",
            f"{self.folder}/conf.yaml",
            "--out",
            str(self.folder),
        ]

    def compile(self, text: str) -> str:
        """Returns the errors; "" if it compiles."""
        result = subprocess.run(self.compile_command(text), capture_output=True, text=True, check=False)
        return result.stderr if result.returncode else ""

    def run_engine(self, *arguments: str, lines: str = "") -> list[int]:
        command = [self.engine, f"{self.folder}/contract.json", *arguments]
        return [
            int(n)
            for n in subprocess.run(command, input=lines, stdout=subprocess.PIPE, text=True, check=True).stdout.split()
        ]
