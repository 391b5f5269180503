"""Publishes a job for each text file: python publish.py TENANT FILE..."""

import sys
from pathlib import Path

import vez

ANSWER_TOKENS = 500

tenant, *files = sys.argv[1:]
with vez.Client() as client:
    for file in files:
        text = Path(file).read_text()
        estimate = len(text) // 4 + ANSWER_TOKENS  # The worker reports the real number.
        client.publish("summaries", {"text": text}, tenant=tenant, limits={"llm:tokens": estimate})
