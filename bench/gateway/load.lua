-- wrk's side of the gateway benchmark: wrk -s load.lua URL -- CALLERS
--
-- Every request carries the next of the header lines in file CALLERS. The requests are made in advance, so that the client costs as little as possible.
local requests, n = {}, 0

function init(args)
	local host = " HTTP/1.1\r\nHost: " .. wrk.host .. ":" .. wrk.port .. "\r\n"
	for line in io.lines(args[1]) do
		local i = #requests + 1
		requests[i] = "GET /bench/v1/r0/items/" .. i .. host .. line .. "\r\n\r\n"
	end
end

function request()
	n = n + 1
	return requests[n % #requests + 1]
end

function done(summary, latency)
	local failed = summary.errors.connect + summary.errors.read + summary.errors.write + summary.errors.timeout
	io.write(string.format("figures %d %d %d %d %d %d\n", summary.requests, summary.duration, summary.errors.status, failed,
		latency:percentile(50), latency:percentile(99)))
end
