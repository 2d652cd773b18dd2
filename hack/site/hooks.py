"""The hooks of mkdocs.yml. They make a site of pages that are written to be read in git."""

import re
from pathlib import Path

LINK = re.compile(r"(?<=\]\()[^):#\s]+(?=[)#])")


def is_on_site(path: Path, config) -> bool:
    return path.is_relative_to(config.docs_dir) and not path.is_relative_to(Path(config.docs_dir, "adr"))


def on_config(config) -> None:
    """Each section of docs/README.md becomes one of the navigation."""
    contents = Path(config.docs_dir, "README.md").read_text(encoding="utf-8")
    config.nav = [{"Contents": "README.md"}]
    for section in contents.split("\n## ")[1:]:
        pages = [link for link in LINK.findall(section) if is_on_site(Path(config.docs_dir, link).resolve(), config)]
        config.nav.append({section.partition("\n")[0]: pages})


def on_page_markdown(markdown: str, page, config, **_) -> str:
    """Links that leave the manual lead to the sources. hack/links.py checks them."""
    tree = Path(config.docs_dir).parent

    def source_link(link: re.Match[str]) -> str:
        target = (Path(page.file.abs_src_path).parent / link[0]).resolve()
        if is_on_site(target, config):
            return link[0]
        return f"{config.extra['source_url'] or tree.as_uri()}/{target.relative_to(tree)}"

    return LINK.sub(source_link, markdown)


def on_post_build(config) -> None:
    """A page that is opened as a file can load a script, but no JSON."""
    index = Path(config.site_dir, "search/search_index.json")
    index.with_suffix(".js").write_bytes(b"const searchIndex = " + index.read_bytes())
    index.unlink()
