// All owners of applications, for publishers: their plans, their calls in a month, and suspensions.
import { button, confirmation, decide, downloadLink, failure } from './action.js';
import { el, select, show, soft, table } from './dom.js';
import { reasonField } from './plans.js';
import { requirePublisher } from './publisher.js';
import { get, isGlobalPublisher, portal } from './server.js';
import { applicationLink, ownerCell } from './subscribers.js';
import { groupOf, ownerText } from './team.js';
import { apiText, day, reasonView, SUBSCRIPTION_STATES } from './words.js';

const PAGE_ROWS = 50;
const MONTHS = 14; // the open one, and 13 closed ones
const TYPING_PAUSE_MS = 250;

function monthOption(monthsAgo) {
	const today = new Date();
	const first = new Date(Date.UTC(today.getUTCFullYear(), today.getUTCMonth() - monthsAgo));
	return [
		first.toISOString().slice(0, 7),
		first.toLocaleDateString('en-GB', { month: 'long', year: 'numeric', timeZone: 'UTC' }),
	];
}

const plansCell = (subscriptions) =>
	subscriptions.length
		? el(
				'ul',
				{},
				subscriptions.map(
					({
						api,
						title,
						version,
						qualifier,
						plan,
						planTitle,
						application,
						applicationId,
						status,
					}) =>
						el(
							'li',
							{},
							el(
								'a',
								{ href: `/devportal/publisher/${api}/subscribers` },
								apiText({ title, version, qualifier }),
							),
							`: ${planTitle ?? plan}`,
							el(
								'div',
								{ class: 'soft' },
								applicationLink(application, applicationId),
								status !== 'UNBLOCKED' && ` (${SUBSCRIPTION_STATES[status]})`,
							),
						),
				),
			)
		: '–';

const stateCell = (suspension) =>
	suspension
		? [
				el('span', { class: 'mark warn' }, 'Suspended'),
				el(
					'div',
					{ class: 'soft' },
					`by ${suspension.user} on ${day(Date.parse(suspension.since) / 1000)}`,
				),
				reasonView(suspension.reason),
			]
		: el('span', { class: 'mark good' }, 'Active');

// A suspension follows the owner, so it does not stop the applications of a person's teams.
const teamsWarning = (applications) =>
	applications.length > 0 &&
	el(
		'div',
		{ class: 'panel warn' },
		el(
			'p',
			{},
			el('strong', {}, 'These applications of their teams keep working.'),
			' Replace the keys and secrets that this person knows.',
		),
		el(
			'ul',
			{},
			applications.map(({ name, owner, id }) =>
				el('li', {}, applicationLink(name, id), ` (${ownerText(owner)})`),
			),
		),
	);

function suspensionButton({ owner, suspension, etag, teamApplications }, who, again) {
	if (suspension)
		return button('Resume', () =>
			decide('POST', portal('/customers/resume'), { owner }, etag, again).then(again),
		);
	if (owner === who.user) return null;
	return button(
		'Suspend',
		() => {
			const reason = reasonField('Reason, which the customer reads');
			return confirmation(
				'Suspend',
				[
					el('h2', {}, `Suspend ${ownerText(owner)}?`),
					el(
						'p',
						{},
						'All APIs refuse the keys and tokens of their own applications within 5 seconds.',
						!groupOf(owner) && ' They also lose their roles and teams in the portal.',
						' Everything works again when you resume.',
					),
					el(
						'p',
						{},
						'If an administrator transfers one of these applications in the meantime, its keys, secrets and tokens are revoked, unless the administrator chooses to keep them.',
					),
					teamsWarning(teamApplications),
					reason.view,
				],
				() =>
					decide(
						'POST',
						portal('/customers/suspend'),
						{ owner, reason: reason.read() },
						etag,
						again,
					).then(again),
				'danger',
			);
		},
		{ style: 'danger' },
	);
}

export async function customersPage(main) {
	const who = await requirePublisher();
	const maySuspend = isGlobalPublisher(who);
	const search = el('input', { type: 'search', oninput: searchSoon });
	const month = select(
		{ onchange: () => turnTo(offset) },
		Array.from({ length: MONTHS }, (_, i) => monthOption(i)),
	);
	const [download, downloadOutcome] = downloadLink('Download CSV', { class: 'main' });
	const notes = el('div', { 'aria-live': 'polite' });
	const list = el('div', {});
	let offset = 0;
	let latest = null; // the request whose response is to be shown
	let timer;

	function searchSoon() {
		clearTimeout(timer);
		timer = setTimeout(() => turnTo(0), TYPING_PAUSE_MS);
	}

	// The list must not show the numbers of another month or search, whether the read is slow or fails.
	function turnTo(start) {
		const place = soft('Loading…');
		show(notes);
		show(list, place);
		read(start).catch((error) => place.replaceWith(failure(error)));
	}

	const pager = (total) =>
		total > PAGE_ROWS && [
			soft(
				`Customers ${(offset + 1).toLocaleString('en')} to ${Math.min(offset + PAGE_ROWS, total).toLocaleString('en')} of ${total.toLocaleString('en')}`,
			),
			el(
				'div',
				{ class: 'actions' },
				offset > 0 && button('Previous', () => read(offset - PAGE_ROWS)),
				offset + PAGE_ROWS < total && button('Next', () => read(offset + PAGE_ROWS)),
			),
		];

	async function read(start) {
		Object.assign(download, {
			href: portal(`/usage/${month.value}.csv`),
			download: `usage-${month.value}.csv`,
		});
		const request = (latest = get(
			portal(
				`/customers?${new URLSearchParams({ q: search.value.trim(), month: month.value, limit: PAGE_ROWS, offset: start })}`,
			),
		));
		const { customers, total, missing, usageError } = await request;
		if (request !== latest) return;
		if (start > 0 && start >= total) return read(0);
		offset = start;
		show(
			notes,
			usageError
				? failure({ message: usageError })
				: missing.length > 0 &&
						el(
							'p',
							{ class: 'panel' },
							el('strong', {}, 'This month is not complete. '),
							missing.join(' '),
						),
		);
		show(
			list,
			customers.length
				? table(
						'Customers',
						[
							'Customer',
							'Plans',
							'Calls',
							'Succeeded',
							'State',
							...(maySuspend ? ['Action'] : []),
						],
						customers.map((customer) => [
							ownerCell({ ...customer, contact: customer.email }),
							plansCell(customer.subscriptions),
							customer.calls ?? '–',
							customer.succeeded ?? '–',
							stateCell(customer.suspension),
							...(maySuspend
								? [suspensionButton(customer, who, () => read(offset))]
								: []),
						]),
					)
				: soft('No customer was found.'),
			pager(total),
		);
	}

	await read(0);
	show(
		main,
		el('h1', {}, 'Customers'),
		el(
			'form',
			{ class: 'row', onsubmit: (event) => event.preventDefault() },
			el('label', {}, 'Name or address', search),
			el('label', {}, 'Calls in', month),
			download,
		),
		downloadOutcome,
		soft(
			maySuspend
				? 'This list has the owners who have an application now, or are suspended. To find another person, enter the whole user name.'
				: 'This list has the owners who subscribe to your APIs now.',
			' The CSV has all calls of the month, including those of former customers.',
		),
		notes,
		list,
		el(
			'p',
			{},
			downloadLink('Export all subscriptions', {
				href: portal('/subscriptions.csv'),
				download: 'subscriptions.csv',
			}),
		),
	);
	return 'Customers';
}
