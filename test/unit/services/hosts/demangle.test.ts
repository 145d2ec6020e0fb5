import { expect, test } from 'vitest';
import { demangle } from '../../../../src/services/hosts/linux/symbols.ts';

test.each([
  ['append_entry', 'append_entry'],
  ['append_entry.isra.0.cold', 'append_entry'],
  ['main.(*Log).Append', 'main.(*Log).Append'],
  ['_Z5flush3Log', 'flush'],
  ['_ZNK5store3Log4sizeEv', 'store::Log::size'],
  ['_ZNSt6thread4joinEv', 'std::thread::join'],
  ['_ZN5store6append17h0123456789abcdefE', 'store::append'],
  ['_ZN29_$LT$a..B$u20$as$u20$c..D$GT$3run17h0123456789abcdefE', '<a::B as c::D>::run'],
  ['_RNvNtCs1a2B_5store3log6append', 'store::log::append'],
  ['_RNCNvCs1a2B_5store4main0B3_', 'store::main'],
])('%s is %s', (symbol, name) => {
  expect(demangle(symbol)).toBe(name);
});
