// Elements from plain values. Texts become text nodes: nothing that a publisher or a user writes is ever markup.

const nodesOf = (children) =>
	children.flat(Infinity).filter((child) => child != null && child !== false);

// el('a', {href: '/', class: 'x', onclick: fn, disabled: true}, 'text', [more, elements], null)
export function el(tag, properties = {}, ...children) {
	const element = document.createElement(tag);
	for (const [name, value] of Object.entries(properties)) {
		if (name.startsWith('on')) element.addEventListener(name.slice(2), value);
		else if (value === true) element.setAttribute(name, '');
		else if (value !== false && value != null) element.setAttribute(name, value);
	}
	element.append(...nodesOf(children));
	return element;
}

export function show(place, ...children) {
	place.replaceChildren(...nodesOf(children));
}

// A button that copies a text and says so.
export function copyButton(text, label = 'Copy') {
	const button = el(
		'button',
		{
			type: 'button',
			class: 'small',
			onclick: async () => {
				const value = await text();
				try {
					await navigator.clipboard.writeText(value);
					button.textContent = 'Copied';
				} catch {
					prompt('The browser does not let this page copy. Copy it from here:', value);
				}
				setTimeout(() => {
					button.textContent = label;
				}, 2000);
			},
		},
		label,
	);
	return button;
}

// facts(['Name', 'value', element], …): pairs without a value are left out.
export function facts(...pairs) {
	return el(
		'dl',
		{},
		pairs
			.filter((pair) => pair?.[1])
			.map(([name, ...value]) => [el('dt', {}, name), el('dd', {}, value)]),
	);
}

// rows: lists of cells. Columns of numbers are aligned. On a phone a row is a block, and each cell has its column's name.
export function table(name, columns, rows) {
	const style = (i) => typeof rows[0]?.[i] === 'number' && 'number';
	return el(
		'table',
		{ class: 'data', 'aria-label': name },
		el(
			'thead',
			{},
			el(
				'tr',
				{},
				columns.map((column, i) => el('th', { scope: 'col', class: style(i) }, column)),
			),
		),
		el(
			'tbody',
			{},
			rows.map((row) =>
				el(
					'tr',
					{},
					row.map((cell, i) =>
						el(
							'td',
							{ 'data-column': columns[i], class: style(i) },
							el(
								'div',
								{},
								typeof cell === 'number' ? cell.toLocaleString('en') : cell,
							),
						),
					),
				),
			),
		),
	);
}

// options: [value, text] each.
export function select(properties, options, chosen) {
	return el(
		'select',
		properties,
		options.map(([value, text]) => el('option', { value, selected: value === chosen }, text)),
	);
}

// A radio button in a frame, with room for a description.
export const choiceCard = (properties, ...content) =>
	el('label', {}, el('input', { type: 'radio', ...properties }), el('div', {}, content));

// The initials of the title, on a colour that depends only on the title.
export function initialsIcon(title) {
	const words = title.match(/[\p{L}\p{N}]+/gu) ?? ['API'];
	const element = el(
		'span',
		{ class: 'icon', 'aria-hidden': 'true' },
		words.slice(0, 2).map((word) => [...word][0].toUpperCase()),
	);
	element.style.setProperty(
		'--hue',
		[...title].reduce((hue, letter) => (hue * 31 + letter.codePointAt(0)) % 360, 0),
	);
	return element;
}

export const soft = (...children) => el('p', { class: 'soft' }, children);

// make() is called when it is first opened: by the user, or at once by expand().
export function lazyDetails(summary, make, isOpen = false) {
	const details = el('details', {}, el('summary', {}, summary));
	const fill = () => details.children.length > 1 || details.append(el('div', {}, make()));
	details.addEventListener('toggle', fill);
	details.expand = () => {
		details.open = true;
		fill();
	};
	if (isOpen) details.expand();
	return details;
}

// views: [name, make] each. What make() returns is shown below the buttons.
export function tabs(label, views, chosen = views[0][0]) {
	const place = el('div', {});
	const buttons = views.map(([name], i) =>
		el('button', { type: 'button', onclick: () => choose(i) }, name),
	);
	function choose(i) {
		buttons.forEach((button, k) => button.setAttribute('aria-pressed', String(k === i)));
		show(place, views[i][1]());
	}
	choose(views.findIndex(([name]) => name === chosen));
	return [el('div', { class: 'tabs' }, label, buttons), place];
}

// A modal dialog, which is removed when it closes.
export function dialog(name, properties, ...children) {
	const element = el(
		'dialog',
		{
			'aria-label': name,
			onclose: () => element.remove(),
			onmousedown: (event) => event.target === element && element.close(),
			...properties,
		},
		el('div', {}, children),
	);
	document.body.append(element);
	element.showModal();
	return element;
}
