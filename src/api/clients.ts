// The `clients` namespace of the `capcheck` entry point.
export { lists } from '../stores/clients/lists.ts';
export { registers } from '../stores/clients/registers.ts';
export { etcdRegisters } from '../stores/etcd/client.ts';
export { mysqlLists, mysqlRegisters } from '../stores/mariadb/client.ts';
export { postgresLists, postgresRegisters } from '../stores/postgres/client.ts';
export { redisLists, redisRegisters } from '../stores/redis/client.ts';
export { zookeeperRegisters } from '../stores/zookeeper/client.ts';
