// The `clients` namespace of the `capcheck` entry point.
export { lists } from '../services/stores/clients/lists.ts';
export { registers } from '../services/stores/clients/registers.ts';
export { etcdRegisters } from '../services/stores/etcd/client.ts';
export { mysqlLists, mysqlRegisters } from '../services/stores/mariadb/client.ts';
export { postgresLists, postgresRegisters } from '../services/stores/postgres/client.ts';
export { redisLists, redisRegisters } from '../services/stores/redis/client.ts';
export { zookeeperRegisters } from '../services/stores/zookeeper/client.ts';
