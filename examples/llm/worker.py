"""Summarizes texts with a language model until SIGTERM or Ctrl-C: python worker.py

All workers together stay within the provider's limits, and tenants take turns. LLM_URL is an endpoint for chat
completions in the format of OpenAI, LLM_MODEL its model, and LLM_API_KEY its key, if it needs one.
"""

import asyncio
import functools
import os

import aiohttp
import vez

URL, MODEL, API_KEY = os.environ["LLM_URL"], os.environ["LLM_MODEL"], os.environ.get("LLM_API_KEY")


async def summarize(web: aiohttp.ClientSession, job: vez.Job) -> None:
    """Makes one attempt. The task is cancelled after the queue's timeout, or when the job is cancelled."""
    prompt = {"role": "user", "content": "Summarize this text:\n\n" + job.json()["text"]}
    async with web.post(URL, json={"model": MODEL, "messages": [prompt]}) as response:
        if response.status == 429:
            # The provider has charged nothing. All tenants wait, and the attempt does not count.
            job.used["llm:tokens"] = 0
            raise vez.Pause(response.headers.get("Retry-After", 10), "llm:requests")
        if response.status == 400:
            raise vez.Permanent(await response.text())  # For example, the text is too long.
        response.raise_for_status()  # Other errors are retried with a backoff.
        answer = await response.json()
    job.used["llm:tokens"] = answer["usage"]["total_tokens"]  # Corrects the producer's estimate.
    print(job.tenant, answer["choices"][0]["message"]["content"], flush=True)


async def main() -> None:
    headers = {"Authorization": f"Bearer {API_KEY}"} if API_KEY else {}
    async with aiohttp.ClientSession(headers=headers) as web, vez.AsyncClient() as client:
        # In any minute, 60 x rate + burst: 500 requests and 200,000 tokens.
        await client.declare_limit("llm:requests", rate=8, burst=20)
        await client.declare_limit("llm:tokens", rate=3_000, burst=20_000)
        await client.declare_queue("summaries", shared_limits=["llm:requests", "llm:tokens"], timeout=120)
        client.consume("summaries", functools.partial(summarize, web), concurrency=100)
        await client.run()


asyncio.run(main())
