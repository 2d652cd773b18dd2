settings: {maxBodyBytes: 10000000}
endpoints: [{name: orders-next, url: "http://orders-next.shop:80"}]
policies:
  resourcePolicies:
    - per-user: {count: 10, unitTime: 1, timeUnit: min, per: {claim: sub}, overrides: [{value: customer-42, limit: 1000}]}
