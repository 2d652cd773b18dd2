// A single-page application with Vue. Each of its three pages shows a list that comes from the API.
import sortBy from 'lodash-es/sortBy.js';
import { createApp, h, ref } from 'vue';
import { createRouter, createWebHistory, RouterLink, RouterView } from 'vue-router';
import { ask, get } from './api.js';

const listPage = (load) => ({
	setup() {
		const items = ref([]);
		load(router.currentRoute.value.query).then((loaded) => {
			items.value = sortBy(loaded);
		});
		return () => h('main', items.value.join(', '));
	},
});

const routes = [
	{ name: 'Products', path: '/shop/products', component: listPage(() => get('/products')) },
	{ name: 'Orders', path: '/shop/orders', component: listPage(({ key }) => get('/orders', key)) },
	{ name: 'Chat', path: '/shop/chat', component: listPage(() => ask('hello')) },
];
const router = createRouter({ history: createWebHistory(), routes });
const menu = () =>
	h(
		'nav',
		routes.map(({ name, path }) => h(RouterLink, { to: path }, () => name)),
	);

createApp(() => [menu(), h(RouterView)])
	.use(router)
	.mount('#app');
