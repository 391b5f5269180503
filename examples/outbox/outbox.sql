CREATE TABLE outbox (
  id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, -- the order in which messages are published
  idempotency_key uuid NOT NULL DEFAULT gen_random_uuid(),
  queue text NOT NULL,
  tenant text NOT NULL,
  headers jsonb NOT NULL DEFAULT '{}',
  payload bytea NOT NULL,
  error text, -- why the broker has rejected the message
  retry_at timestamptz -- when the relay publishes it again
);
