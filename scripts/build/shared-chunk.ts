// The build adds this import to every module, so that the modules of the stable entry form one chunk. Otherwise they
// form more than a hundred, and Node takes a millisecond for each, in every thread.
// oxlint-disable-next-line import/no-unassigned-import
import '../../src/api/index.ts';
