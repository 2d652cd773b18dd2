// The 429 of the gateway, which the document's author cannot know. Its texts are those of gateway/core/fault.c.
import { PLAN_LIMIT_REACHED } from '../upgrade.js';

const DETAIL = 'You have exceeded your quota';
const OPERATION_LIMIT_REACHED = 900802;
const API_LIMIT_REACHED = 900800;

const header = (name, description) => ({ name, description, schema: { type: 'integer' } });

function mediaOf({ errors }, code) {
	if (errors === 'custom') return { type: 'application/json', examples: [] };
	const example = (type, value) => ({ type, examples: [{ name: 'Example', value }] });
	return errors === 'problem'
		? example('application/problem+json', {
				type: 'about:blank',
				title: 'Too Many Requests',
				status: 429,
				detail: DETAIL,
				code,
			})
		: example('application/json', {
				fault: { code, message: 'Message throttled out', description: DETAIL },
			});
}

// The responses of detailsOf, with the gateway's 429 if a limit applies to the operation.
export function withLimitResponse(api, enforced, responses) {
	const code =
		!enforced.open && api.plans.some((plan) => plan.limit)
			? PLAN_LIMIT_REACHED
			: enforced.limit
				? OPERATION_LIMIT_REACHED
				: api.limit && API_LIMIT_REACHED;
	if (!code) return responses;
	const headers = [
		header('Retry-After', 'Seconds until you can call again.'),
		...(api.limitHeaders
			? [
					header(
						'RateLimit-Limit',
						'Calls in a period. Other responses have these three headers, too.',
					),
					header('RateLimit-Remaining', 'Calls that are left.'),
					header('RateLimit-Reset', 'Seconds until the period ends.'),
				]
			: []),
	];
	const all = [
		...responses,
		{
			status: '429',
			description: 'A limit of the gateway is reached.',
			headers,
			content: [mediaOf(api, code)],
		},
	];
	return all
		.map((response, i) =>
			response.status === '429' && i < responses.length
				? { ...response, status: '429 backend' }
				: response,
		)
		.sort((x, y) => x.status.localeCompare(y.status));
}
