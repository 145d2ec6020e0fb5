// Report pages embed the bundled client script, and unit tests render pages without a build.
export { bundleClient as setup } from '../scripts/build/bundle-client.ts';
