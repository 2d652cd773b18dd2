// Schemas and parameters as a tree. A branch is made when it is opened, so recursion and size cost nothing.
import { el, lazyDetails, tabs } from '../dom.js';
import { isNumber, jsonText } from '../json.js';
import { markdown } from '../markdown.js';
import { counted } from '../words.js';
import { entries, flatten, isFile, isObject, list, schemaName, text, typeOf } from './document.js';
import { isHidden } from './example.js';

const MAX_ENUM = 12; // values that are shown at once
const MAX_NAMED = 4; // variants that a field's type names
const MAX_EXPANDED = 200; // branches that one press opens
const MAX_NESTING = 5; // of arrays in arrays, and of variants in variants

const literal = (value) =>
	el('code', {}, typeof value === 'string' && value ? value : jsonText(value));
const variantsOf = (schema) =>
	list(schema.oneOf ?? schema.anyOf).filter((variant) => variant?.type !== 'null');
const isNullable = (schema) =>
	schema.nullable === true ||
	schema['x-nullable'] === true ||
	list(schema.type).includes('null') ||
	list(schema.oneOf ?? schema.anyOf).some((variant) => variant?.type === 'null');

// The schema of the items of an array, also of nested ones: {item, depth}.
function unwrap(root, schema) {
	let depth = 0;
	for (; typeOf(schema) === 'array' && depth < MAX_NESTING; depth++)
		schema = flatten(root, schema.items);
	return { item: schema, depth };
}

// Empty if the variant has none.
function variantName(root, parent, variant) {
	const schema = flatten(root, variant);
	const mapped =
		schema.$ref &&
		entries(parent.discriminator?.mapping).find(
			([, reference]) => reference === schema.$ref,
		)?.[0];
	return mapped || text(schema.title) || schemaName(schema.$ref);
}

// "Card or Bank". Empty without variants.
function variantsText(root, schema) {
	const names = variantsOf(schema).map(
		(variant) => variantName(root, schema, variant) || typeOf(flatten(root, variant)) || 'any',
	);
	return names.length > MAX_NAMED ? `one of ${names.length}` : [...new Set(names)].join(' or ');
}

export function typeView({ root, schemaUrls }, schema) {
	const { item, depth } = unwrap(root, schema);
	const name = schemaName(item.$ref);
	const type = isFile(item)
		? 'file'
		: list(item.type)
				.filter((type) => type !== 'null')
				.join(' or ') ||
			typeOf(item) ||
			variantsText(root, item) ||
			'any';
	const link = schemaUrls.has(name) && el('a', { href: schemaUrls.get(name) }, name);
	return el(
		'span',
		{ class: 'type' },
		'array of '.repeat(depth),
		type === 'object' && link ? link : [type, link && [' · ', link]],
		text(item.format) && !isFile(item) && ` · ${item.format}`,
		isNullable(schema) && ' or null',
	);
}

function range(low, high, noun) {
	if (!isNumber(high)) return isNumber(low) && `at least ${counted(low, noun)}`;
	return !isNumber(low)
		? `at most ${counted(high, noun)}`
		: low === high
			? counted(high, noun)
			: `${low} to ${counted(high, noun)}`;
}

// OpenAPI 3.0 has a flag beside the bound, 3.1 a number in its place.
function bound(value, exclusive, strict, loose) {
	if (isNumber(exclusive)) return `${strict} ${exclusive}`;
	return isNumber(value) && `${exclusive ? strict : loose} ${value}`;
}

function constraints(schema, example) {
	const named = (name, value) =>
		value !== undefined && typeof value !== 'object' && [`${name} `, literal(value)];
	return [
		bound(schema.minimum, schema.exclusiveMinimum, '>', '≥'),
		bound(schema.maximum, schema.exclusiveMaximum, '<', '≤'),
		named('multiple of', schema.multipleOf),
		range(schema.minLength, schema.maxLength, 'character'),
		range(schema.minItems, schema.maxItems, 'item'),
		schema.uniqueItems === true && 'unique items',
		named('pattern', schema.pattern),
		named('always', schema.const),
		named('default', schema.default),
		named('example', example ?? schema.example ?? list(schema.examples)[0]),
	].filter(Boolean);
}

function enumView(schema) {
	const values = () =>
		el(
			'p',
			{ class: 'values' },
			el('span', { class: 'soft' }, 'One of'),
			list(schema.enum).map((value) => [' ', literal(value)]),
		);
	if (list(schema.enum).length > MAX_ENUM)
		return lazyDetails(counted(schema.enum.length, 'value'), values);
	return list(schema.enum).length > 0 && values();
}

function notes(root, schema, example) {
	const { item, depth } = unwrap(root, schema);
	const all = [
		...constraints(schema, example),
		...(depth ? constraints(item).map((note) => ['each: ', note]) : []),
	];
	return [
		all.length > 0 &&
			el(
				'p',
				{ class: 'notes soft' },
				all.map((note) => el('span', {}, note)),
			),
		enumView(item),
	];
}

// [name, schema, is required], the required ones first.
function fieldsOf(root, schema, direction) {
	return [
		...entries(schema.properties).map(([name, property]) => [
			name,
			property,
			list(schema.required).includes(name),
		]),
		...entries(schema.patternProperties).map(([pattern, property]) => [
			`/${pattern}/`,
			property,
			false,
		]),
		...list(schema.prefixItems).map((item, i) => [`[${i}]`, item, false]),
		...(entries(schema.additionalProperties).length
			? [['(any name)', schema.additionalProperties, false]]
			: []),
	]
		.filter(([, property]) => !isHidden(flatten(root, property), direction))
		.sort((x, y) => y[2] - x[2]);
}

function variantsView(context, schema, trail) {
	const variants = variantsOf(schema);
	const key = text(schema.discriminator?.propertyName);
	if (!variants.length) return null;
	const view = () =>
		el(
			'div',
			{ class: 'variants' },
			tabs(
				el(
					'span',
					{ class: 'soft' },
					schema.oneOf ? 'One of' : 'Any of',
					key && [', by ', literal(key)],
				),
				variants.map((variant, i) => [
					variantName(context.root, schema, variant) ||
						`${typeOf(flatten(context.root, variant)) || 'Variant'} ${i + 1}`,
					() => schemaView(context, variant, { ...trail, nesting: trail.nesting + 1 }),
				]),
			),
		);
	return trail.nesting < MAX_NESTING
		? view()
		: lazyDetails(counted(variants.length, 'variant'), () =>
				variantsView(context, schema, { ...trail, nesting: 0 }),
			);
}

function membersView(context, schema, trail) {
	const inner = { ...trail, parents: [...trail.parents, schema.$ref] };
	const fields = fieldsOf(context.root, schema, trail.direction);
	return [
		fields.length > 0 &&
			el(
				'ul',
				{ class: 'fields' },
				fields.map(([name, property, required]) =>
					fieldView(
						context,
						{ name, schema: property, required },
						{ ...inner, nesting: 0 },
					),
				),
			),
		variantsView(context, schema, inner),
	];
}

// field: {name, schema, required}, and the description, example and deprecation of a parameter.
function fieldView(context, field, trail) {
	const schema = flatten(context.root, field.schema);
	const { item } = unwrap(context.root, schema);
	const count = fieldsOf(context.root, item, trail.direction).length;
	const variants = variantsOf(item).length;
	const isRecursive = Boolean(item.$ref) && trail.parents.includes(item.$ref);
	const summary = el(
		'span',
		{ class: !isRecursive && 'branch' },
		count ? counted(count, 'field') : counted(variants, 'variant'),
	);
	const flag = (isSet, name, style = 'soft') =>
		isSet === true && el('span', { class: `flag ${style}` }, name);
	return el(
		'li',
		{},
		el(
			'p',
			{ class: 'field' },
			el('strong', {}, field.name),
			' ',
			typeView(context, schema),
			' ',
			flag(field.required, 'required', 'required'),
			flag(schema.readOnly, 'read-only'),
			flag(schema.writeOnly, 'write-only'),
			flag(field.deprecated ?? schema.deprecated, 'deprecated', 'bad'),
			flag(isRecursive, 'recursive'),
		),
		markdown(field.description ?? schema.description ?? item.description),
		notes(context.root, schema, field.example),
		count + variants > 0 &&
			lazyDetails(
				summary,
				() => membersView(context, item, trail),
				!count && trail.direction === 'request' && trail.parents.length === 1,
			),
	);
}

// Opens the branches of a view level by level, but none that repeats a parent. Null if it has none.
export function expandButton(view) {
	const closed = () => [...view.querySelectorAll('details:not([open]):has(> summary > .branch)')];
	const button = el(
		'button',
		{
			type: 'button',
			class: 'small',
			onclick: () => {
				const expands = button.textContent === 'Expand all';
				for (
					let left = MAX_EXPANDED, level;
					expands && (level = closed().slice(0, left)).length;
					left -= level.length
				)
					level.forEach((details) => details.expand());
				if (!expands)
					for (const details of view.querySelectorAll('details')) details.open = false;
				button.textContent = expands ? 'Collapse all' : 'Expand all';
			},
		},
		'Expand all',
	);
	return closed().length ? button : null;
}

// trail.direction: 'request', 'response', or undefined for all fields.
export function schemaView(context, value, { direction, parents = [], nesting = 0 } = {}) {
	if (!isObject(value)) return null;
	const schema = flatten(context.root, value);
	const { item, depth } = unwrap(context.root, schema);
	const members = membersView(context, item, { direction, parents, nesting });
	return el(
		'div',
		{ class: 'schema' },
		(depth > 0 || !members.some(Boolean)) &&
			el('p', { class: 'field' }, typeView(context, schema)),
		markdown(schema.description ?? item.description),
		notes(context.root, schema),
		members,
	);
}

export const parametersView = (context, parameters) =>
	el(
		'ul',
		{ class: 'fields' },
		parameters.map((parameter) => fieldView(context, parameter, { parents: [], nesting: 0 })),
	);
