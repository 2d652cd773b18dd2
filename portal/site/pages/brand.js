// The company's name, logo, icon and links. The pages for signing in load this module alone.
import { el, show } from './dom.js';
import { get, portal } from './server.js';

// A proxy in front may also serve plain HTTP, where no sign-in works, but the form would send the password unencrypted.
// The server does not redirect, because a proxy behind a load balancer that ends TLS reports plain HTTP, too.
if (!isSecureContext) location.protocol = 'https:';

function apply(settings) {
	const { name, logo, logoDark, icon, links, guides } = settings;
	const footer = document.querySelector('body > footer');
	show(
		document.querySelector('.brand'),
		logo &&
			el(
				'picture',
				{},
				logoDark &&
					el('source', { srcset: logoDark, media: '(prefers-color-scheme: dark)' }),
				el('img', { src: logo, alt: '' }),
			),
		name || 'API portal',
	);
	if (icon) document.querySelector('link[rel=icon]').href = icon;
	if (guides.length) document.getElementById('guides')?.removeAttribute('hidden');
	if (footer && links.length) {
		show(
			footer,
			links.map(({ text, url }) => el('a', { href: url, rel: 'noreferrer' }, text)),
		);
		footer.hidden = false;
	}
	return settings;
}

// A promise of {name, welcome, guides, warnings, …}.
export const brand = get(portal('/brand')).then(apply, () => ({ guides: [], warnings: [] }));
export const brandFile = (name) => portal(`/brand/files/${encodeURIComponent(name)}`);
export const guideLink = (guide) => `/devportal/guides/${encodeURIComponent(guide.name)}`;

// For Markdown of the company: its links and images may name other files of the ConfigMap.
export const brandLinks = ({ guides }) => ({
	link: (href) => guides.filter((guide) => guide.file === href).map(guideLink)[0],
	image: (source) => /^[\w.-]+$/.test(source) && brandFile(source),
});
