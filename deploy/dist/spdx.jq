# An SPDX 2.3 document from lines "TYPE NAME VERSION [QUALIFIERS]", which are the parts of a package URL.
def purl: "pkg:\(.[0])/\(.[1])@\(.[2] | @uri)" + (if .[3] then "?\(.[3])" else "" end);

[inputs | split(" ")] | unique | to_entries | map({
	SPDXID: "SPDXRef-Component-\(.key + 1)",
	name: .value[1],
	versionInfo: .value[2],
	downloadLocation: "NOASSERTION",
	filesAnalyzed: false,
	externalRefs: [{referenceCategory: "PACKAGE-MANAGER", referenceType: "purl", referenceLocator: (.value | purl)}]
}) as $components
| {
	spdxVersion: "SPDX-2.3",
	dataLicense: "CC0-1.0",
	SPDXID: "SPDXRef-DOCUMENT",
	name: "\($name)-\($version)",
	documentNamespace: "https://spdx.org/spdxdocs/\($name)-\($version)-\($sha256)",
	creationInfo: {created: ($created | todate), creators: ["Tool: apim-operator-\($version)"]},
	packages: ([{
		SPDXID: "SPDXRef-Subject",
		name: $name,
		versionInfo: $version,
		downloadLocation: "NOASSERTION",
		filesAnalyzed: false,
		checksums: [{algorithm: "SHA256", checksumValue: $sha256}]
	}] + $components),
	relationships: ([{spdxElementId: "SPDXRef-DOCUMENT", relationshipType: "DESCRIBES", relatedSpdxElement: "SPDXRef-Subject"}]
		+ ($components | map({spdxElementId: "SPDXRef-Subject", relationshipType: "CONTAINS", relatedSpdxElement: .SPDXID})))
}
