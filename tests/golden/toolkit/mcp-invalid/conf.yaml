api:
  mcp: {enabled: true, maxResultBytes: 5, tools: all}
  operations:
    - {match: "tag:t", tool: {enabled: true}}
    - {match: b, tool: {name: same}}
    - {match: head, tool: {enabled: true, name: two words}}
    - {match: twice, tool: {enabled: true, description: 5}}
    - {match: upload, tool: {enabled: true}}
