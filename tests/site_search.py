#!/usr/bin/env python3
"""site_search.py SITE: types questions into the search of the manual's site, in Chromium, from files and without a network."""

import os
import pathlib
import sys

from selenium import webdriver
from selenium.webdriver.common.by import By
from selenium.webdriver.support.ui import WebDriverWait

PATIENCE_S = 120 * int(os.environ.get("PATIENCE_SCALE") or 1)
ANSWERS = {
    "why did this call get 403?": "how-to/troubleshoot.html#a-call-gets-403-forbidden",
    "can I downgrade?": "STATUS.html#compatibility-and-downgrades",
    "errors: problem": "reference/errors.html#errors",  # in lunr's own syntax, the colon names a field
    "GATEWAY_WORKERS": "reference/variables.html",
}


def results(driver, question):
    """The first question comes from the form of another page, and the later ones replace it."""
    if "/search.html" in driver.current_url:
        field = driver.find_element(By.ID, "mkdocs-search-query")
        field.clear()
        field.send_keys(question)
    else:
        driver.find_element(By.NAME, "q").send_keys(question + "\n")
    WebDriverWait(driver, PATIENCE_S).until(
        lambda _: driver.execute_script("return !!document.getElementById('mkdocs-search-query')?.oninput")
    )
    return driver.find_element(By.ID, "mkdocs-search-results")


def main():
    site = pathlib.Path(sys.argv[1]).resolve().as_uri()
    options = webdriver.ChromeOptions()
    for argument in (
        "--headless=new",
        "--no-sandbox",
        "--disable-gpu",
        "--disable-dev-shm-usage",
        "--window-size=1200,900",
        "--disable-background-networking",
        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
    ):
        options.add_argument(argument)
    options.set_capability("goog:loggingPrefs", {"browser": "SEVERE"})
    with webdriver.Chrome(service=webdriver.chrome.service.Service("/usr/bin/chromedriver"), options=options) as driver:
        driver.get(f"{site}/how-to/portal/install.html")
        for question, answer in ANSWERS.items():
            links = [
                link.get_property("href") for link in results(driver, question).find_elements(By.TAG_NAME, "a")[:3]
            ]
            assert any(link.startswith(f"{site}/{answer}") for link in links), (
                f"{question}: {answer} is not among {links}"
            )
            print(f'ok - one of the first three results answers "{question}"')
        assert results(driver, "<zqx>").text == "No section has these words."
        print("ok - an unknown word finds nothing")
        errors = driver.get_log("browser")
        assert not errors, errors
        print("ok - the pages load all their files, and no script fails")


if __name__ == "__main__":
    main()
