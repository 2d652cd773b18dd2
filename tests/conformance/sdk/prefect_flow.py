"""Runs a flow with Prefect's client against $PREFECT_API_URL. Prints the result of each step."""

import time

from prefect import flow, get_client, task
from prefect.artifacts import create_markdown_artifact
from prefect.variables import Variable


@task
def double(n):
    return 2 * n


@flow
def doubling(n):
    create_markdown_artifact("# Done", key="report")
    return double(double(n))


def tasks_completed(client, run):
    """The server learns of them through a WebSocket."""
    deadline = time.monotonic() + 120
    while sum(t.flow_run_id == run and t.state_name == "Completed" for t in client.read_task_runs()) < 2:
        assert time.monotonic() < deadline, "the task runs were not recorded"
        time.sleep(0.5)
    return True


with get_client(sync_client=True) as api:
    print(api.hello().status_code)
    print(Variable.set("seats", 3).value, Variable.get("seats"), Variable.unset("seats"), sep="\n")
    state = doubling(3, return_state=True)
    print(state.result())
    flow_run = api.read_flow_run(state.state_details.flow_run_id)
    print(flow_run.state_name, flow_run.parameters)
    print(tasks_completed(api, flow_run.id))
    deployment = api.create_deployment(flow_run.flow_id, "nightly")
    print(api.read_deployment(deployment).name)
    print(api.create_flow_run_from_deployment(deployment).state_name)
    api.delete_deployment(deployment)
    print(len(api.read_deployments()))
