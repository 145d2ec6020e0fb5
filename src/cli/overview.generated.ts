// Generated from the systems, presets and incidents by `npm run schema`. Do not edit.
export const OVERVIEW = `Systems (when the network splits, CP refuses; AP answers, and agrees later)
  spanner     CP  transactions in real-time order, by clocks with a known error
  dynamo      AP  a shopping cart that always takes additions, and merges later
  stripe      CP  payments that are charged once, however often a client retries
  kafka       CP  a replicated log with transactions and consumer groups
  whatsapp    CP  messages that arrive once and in order, with truthful ticks
  inventory   CP  reservations that never sell more than is in stock
  schemaless  CP  cells written once, and buffered while their leader is away
  ringpop     AP  drivers for riders: membership by gossip, one trip at a time
  dynamodb    AP  a global table: strong in a region, last writer wins beyond it
  geo         AP  where drivers are: an index of map cells that split and merge
  cadence     CP  workflows that survive every crash, by replaying their history
  evcache     AP  a cache in every zone that always answers, even if out of date
  netflix     AP  streaming that degrades instead of failing; views count once
  twitter     AP  home timelines: copied to followers, or merged when read
--faults: none, chaos-monkey, latency-monkey, chaos-gorilla, chaos-kong, doctor,
  janitor, conformity, gameday, leap-second, split-brain, swizzle, flapping,
  power-flicker, loose-cables, retry-storm, foul-network, core-heal, everything
--scenario: leap-second-2012, leap-restarts-2012, split-brain-2013,
  partition-2016, double-dispatch-2010, lost-lease-2010, christmas-eve-2012,
  new-years-eve-2016, malformed-map-2019, free-meals-2019, world-cup-2014,
  metadata-overload-2015, dns-race-2025
Details of any of these: capcheck list NAME
`;
