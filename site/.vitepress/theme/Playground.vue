<script setup>
import { withBase } from 'vitepress';
import { onMounted, onUnmounted, ref } from 'vue';
import '../../../playground/style.css';

const host = ref();
const hasFailed = ref(false);
let unmount;

onMounted(async () => {
  try {
    const { mount } = await import(/* @vite-ignore */ withBase('/playground-app/ui.js'));
    if (host.value) unmount = mount(host.value);
  } catch (error) {
    hasFailed.value = true;
    throw error;
  }
});
onUnmounted(() => unmount?.());
</script>

<template>
  <p v-if="hasFailed" role="alert">The playground could not be loaded. Reload the page to try again.</p>
  <div ref="host" />
</template>
