// Plans: their numbers, and the choice among them.
import { confirmation } from './action.js';
import { choiceCard, el, select, show, soft } from './dom.js';
import { markdown } from './markdown.js';
import { limitText } from './words.js';

export const hasPlans = (plans) => plans.length > 1 || Boolean(plans[0]?.limit);
export const planNamed = (plans, name) => plans.find((plan) => plan.name === name);
export const planTitle = (plans, name) => planNamed(plans, name)?.title ?? name;
export function planLimit({ limit }) {
	if (!limit) return 'No limit';
	return [
		limitText(limit),
		limit.shared && ' across all APIs of this plan',
		limit.soft && ', not enforced',
		limit.burst && `, and at most ${limitText(limit.burst)}`,
	]
		.filter(Boolean)
		.join('');
}

const mark = (isSet, text) => isSet && [' ', el('span', { class: 'mark' }, text)];
const planView = (plan, marksApproval = true) => [
	el(
		'span',
		{ class: 'heading' },
		el(
			'span',
			{},
			el('strong', {}, plan.title ?? plan.name),
			mark(marksApproval && plan.approval, 'Needs approval'),
			mark(plan.onePerOwner, 'One application only'),
		),
		el('span', {}, planLimit(plan)),
	),
	plan.description && el('div', { class: 'soft' }, markdown(plan.description)),
];

export const planList = (plans) =>
	el(
		'ul',
		{ class: 'plans' },
		plans.map((plan) => el('li', {}, planView(plan))),
	);

export const planSelect = (plans, chosen) =>
	select(
		{},
		plans.map((plan) => [
			plan.name,
			`${plan.title ?? plan.name}: ${plan.limit ? planLimit(plan) : 'no limit'}${plan.approval ? ', needs approval' : ''}`,
		]),
		chosen,
	);

// The plan of a subscription, which the API may have stopped offering.
export function planSummary(plans, name, requested) {
	const plan = planNamed(plans, name);
	return [
		el(
			'div',
			{},
			planTitle(plans, name),
			' ',
			el(
				'span',
				{ class: 'soft' },
				plan ? plan.limit && `(${planLimit(plan)})` : '(not offered any more)',
			),
		),
		requested &&
			el('div', { class: 'soft' }, `${planTitle(plans, requested)} waits for approval`),
	];
}

// {view, read()}: a text for the other side of a request.
export function reasonField(label) {
	const input = el('textarea', { rows: 3, maxlength: 300, class: 'plain' });
	return { view: el('label', { class: 'wide' }, label, input), read: () => input.value.trim() };
}

// A dialog with one radio button for each plan. act gets the chosen name, and the reason for a plan that needs approval.
// warningOf(name) returns a sentence about the change to another plan, or null.
export function choosePlan(
	{ heading, text, verb, plans, current, chosen = current, marksApproval, warningOf },
	act,
) {
	const option = (name, content) =>
		choiceCard({ name: 'plan', value: name, checked: name === chosen }, content);
	const reason = reasonField('Why do you need it? The publisher reads this.');
	const name = () => options.querySelector(':checked').value;
	const wayBack =
		marksApproval &&
		planNamed(plans, current)?.approval &&
		`To return to ${planTitle(plans, current)}, you will need a publisher’s approval.`;
	const warnings = el('div', { 'aria-live': 'polite' });
	function showEffects() {
		const isChange = name() !== current;
		reason.view.hidden = !marksApproval || !isChange || !planNamed(plans, name())?.approval;
		show(
			warnings,
			isChange &&
				[warningOf(name()), wayBack]
					.filter(Boolean)
					.map((warning) => el('p', { class: 'bad' }, warning)),
		);
	}
	const options = el(
		'fieldset',
		{ class: 'plans choices', onchange: showEffects },
		el('legend', {}, 'Plan'),
		!planNamed(plans, current) &&
			option(current, [
				el('strong', {}, current),
				el(
					'span',
					{ class: 'soft' },
					'The present plan. It is not offered any more, so there is no way back.',
				),
			]),
		plans.map((plan) => option(plan.name, planView(plan, Boolean(marksApproval)))),
	);
	showEffects();
	return confirmation(
		verb,
		[el('h2', {}, heading), options, warnings, reason.view, soft(text)],
		() => act(name(), reason.read()),
	);
}
