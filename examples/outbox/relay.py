"""Publishes the messages that committed transactions have left in the table outbox: python relay.py

It can be killed at any moment, and started several times. PGHOST, PGDATABASE and so on name the database, VEZ_ADDR the
broker.
"""

import sys
import time

import psycopg
import vez

# FOR UPDATE makes the relays take turns, so that the messages stay in order.
TAKE = """
    SELECT id, idempotency_key, queue, tenant, headers, payload FROM outbox
    WHERE retry_at IS NULL OR retry_at <= now() ORDER BY id LIMIT 500 FOR UPDATE
"""
# Otherwise, a queue that accepts nothing would hold up the others.
POSTPONE = "UPDATE outbox SET error = %s, retry_at = now() + interval '1 minute' WHERE id = %s"
UNAVAILABLE = {"UNAVAILABLE", "DEADLINE_EXCEEDED"}


def relay(database: psycopg.Connection, broker: vez.Client) -> int:
    """Publishes up to 500 messages, and returns how many it has removed from the table."""
    with database.transaction():
        answers, errors = {}, {}
        for row, key, queue, tenant, headers, payload in database.execute(TAKE):
            try:
                message = vez.Message(queue, payload, tenant=tenant, headers=headers, idempotency_key=str(key))
                answers[row] = broker.send(message)
            except (TypeError, ValueError) as invalid:  # Such as a header that is a number.
                errors[row] = invalid
        errors |= {row: answer.exception() for row, answer in answers.items()}
        sent = [row for row, error in errors.items() if error is None]
        database.execute("DELETE FROM outbox WHERE id = ANY(%s)", [sent])
        for row, error in errors.items():
            if error is not None:
                print(f"message {row}: {error}", file=sys.stderr)
                if not (isinstance(error, vez.VezError) and error.code in UNAVAILABLE):
                    database.execute(POSTPONE, [str(error), row])
    return len(sent)


# If this machine disappears, the database ends the transaction after a minute, and another relay continues.
options = "-c idle_in_transaction_session_timeout=60000"
with psycopg.connect(options=options, autocommit=True) as database, vez.Client() as broker:
    while True:
        if relay(database, broker) == 0:
            time.sleep(0.1)
