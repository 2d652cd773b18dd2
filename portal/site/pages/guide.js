// The company's guides: Markdown files of the brand's ConfigMap.
import {brand, brandFile, brandLinks, guideLink} from './brand.js'
import {el, show} from './dom.js'
import {markdown} from './markdown.js'
import {Refusal} from './server.js'

export async function guidePage(main, name) {
	const settings = await brand
	const guide = settings.guides.find(guide => !name || guide.name === decodeURIComponent(name))
	const response = guide && await fetch(brandFile(guide.file))
	if (!response?.ok) throw new Refusal(404, 'There is no such guide.')
	const text = (await response.text()).replace(/^# .*/, '')
	main.classList.add('guide')
	show(main,
		el('nav', {class: 'menu-list', 'aria-label': 'Guides'}, settings.guides.map(other => el('a', {href: guideLink(other), 'aria-current': other === guide && 'page'}, other.title))),
		el('article', {}, el('h1', {}, guide.title), markdown(text, {level: 2, ...brandLinks(settings)})))
	return guide.title
}
