import { Content, type Theme } from 'vitepress';
import DefaultTheme, { VPHomeContent, VPHomeFeatures, VPHomeHero } from 'vitepress/theme';
import { h } from 'vue';
import './style.css';

/** The default home layout, inside the `main` landmark that it lacks. */
const Landing = () =>
  h('main', { class: 'landing' }, [h(VPHomeHero), h(VPHomeFeatures), h(VPHomeContent, () => h(Content))]);

export default {
  extends: DefaultTheme,
  enhanceApp: ({ app }) => void app.component('landing', Landing),
} satisfies Theme;
