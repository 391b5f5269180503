"""Creates the outbox table in PostgreSQL. Other databases, such as SQLite in tests, are skipped."""

from functools import partial
from typing import Any

from django.db import migrations

# The output of `vez relay --print-schema`.
SCHEMA = """
CREATE TABLE IF NOT EXISTS vez_outbox (
  id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  idempotency_key text NOT NULL DEFAULT gen_random_uuid()::text,
  created_at timestamptz NOT NULL DEFAULT clock_timestamp(),
  queue text COLLATE "C" NOT NULL,
  tenant text COLLATE "C" NOT NULL DEFAULT '',
  type text NOT NULL DEFAULT '',
  payload bytea NOT NULL,
  options bytea,
  error text,
  retry_at timestamptz
);
CREATE INDEX IF NOT EXISTS vez_outbox_pending ON vez_outbox (queue, tenant, id)
  WHERE error IS NULL OR retry_at IS NOT NULL;
CREATE INDEX IF NOT EXISTS vez_outbox_rejected ON vez_outbox (id)
  WHERE error IS NOT NULL AND retry_at IS NULL;
"""


def _execute(script: str, _: object, editor: Any) -> None:
    if editor.connection.vendor == "postgresql":
        editor.execute(script, params=None)


class Migration(migrations.Migration):
    operations = (migrations.RunPython(partial(_execute, SCHEMA), partial(_execute, "DROP TABLE vez_outbox")),)
