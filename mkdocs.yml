# The manual as a site: make docs. hack/site/hooks.py takes the navigation from docs/README.md.
site_name: apim-operator
site_dir: build/site
strict: true
exclude_docs: /adr/
hooks: [hack/site/hooks.py]
validation: {omitted_files: warn, absolute_links: warn, unrecognized_links: warn, anchors: warn}
use_directory_urls: false # the site needs no web server
theme:
  name: readthedocs
  custom_dir: hack/site
  highlightjs: false # it would come from the internet
extra_css: [manual.css]
markdown_extensions: [toc: {permalink: true}]
extra:
  # Where links lead that leave the manual. By default, that is this checkout.
  source_url: !ENV [SOURCE_URL, ""]
