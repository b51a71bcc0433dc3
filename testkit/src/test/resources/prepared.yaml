topics:
  orders: {partitions: 4, settings: {retention.ms: 1000000}}
  customers: {settings: {cleanup.policy: compact}}
acls:
  - {principal: "User:alice", topic: orders, allow: read}
quotas:
  - {user: alice, producer_byte_rate: 1000}
