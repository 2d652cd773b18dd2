-- wrk as an abusive client: wrk -s abuse.lua URL -- AUTHORIZATION [BODY-FILE [HEADER VALUE]]. Eight "#" become digits that never repeat.
local authorization, n = "", os.time() % 1000 * 100000

function init(args)
	authorization = args[1]
	if args[2] then
		wrk.method, wrk.body, wrk.headers["Content-Type"] = "POST", io.open(args[2]):read("*a"), "application/json"
	end
	if args[3] then
		wrk.headers[args[3]] = args[4]
	end
end

function request()
	n = (n + 1) % 100000000
	wrk.headers["Authorization"] = authorization:gsub("########", string.format("%08d", n))
	return wrk.format()
end
