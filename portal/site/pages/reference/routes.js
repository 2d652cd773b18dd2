// The table of an API's routes, which no document describes.
import {el, table} from '../dom.js'
import {limitText, waysText} from '../words.js'

const USUAL_METHODS = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS'] // those of a route that lists none

const methodsText = methods => USUAL_METHODS.every(method => methods.includes(method)) ? 'all' : methods.join(', ')

const accessText = ({open, signIn, security = [], scopes = []}) =>
	[signIn ? 'sign-in' : open ? 'none' : waysText(security), scopes.length > 0 && `scopes: ${scopes.join(', ')}`].filter(Boolean).join('; ')

// A route has one row, unless a rule sets some of its methods apart.
export function routesView(api) {
	const base = api.context.replace(/\/$/, '')
	const cellsOf = operation => [base + operation.path, accessText(operation), limitText(operation.limit) || '']
	const groups = Map.groupBy(api.operations.filter(operation => operation.route), operation => JSON.stringify(cellsOf(operation)))
	const rows = [...groups.values()].map(group => {
		const [path, ...others] = cellsOf(group[0])
		return [el('code', {}, path), methodsText(group.map(operation => operation.method)), ...others]
	})
	return rows.length > 0 && [el('h2', {}, 'Routes'), table('Routes', ['Path', 'Methods', 'Credentials', 'Limit'], rows)]
}
