"""An application for OutboxCampaignIT, which describes its protocol: python shop.py URL"""

import sys
import time

import psycopg
import vez

INSERT = """
    INSERT INTO vez_outbox (queue, tenant, type, payload, options)
    VALUES (%(queue)s, %(tenant)s, %(type)s, %(payload)s, %(options)s)
"""


def connect():
    while True:
        try:
            return psycopg.connect(sys.argv[1])
        except psycopg.OperationalError:
            time.sleep(0.1)


database = connect()
for line in sys.stdin:
    for number in range(*map(int, line.split())):
        tenant = f"python-{number % 5}"
        try:
            with database.transaction(force_rollback=number % 3 == 0):
                database.execute("INSERT INTO orders VALUES (%s, %s)", [tenant, number])
                database.execute(INSERT, vez.Message("orders", str(number), tenant=tenant, lane="web").outbox_row())
        except psycopg.OperationalError:
            database.close()
            database = connect()
    print("done", flush=True)
