"""Answers prompts with a language model, within the provider's budget of tokens: uvicorn main:app

Tenants take turns. LLM_URL is an endpoint for chat completions in the format of OpenAI, and LLM_MODEL its model.
"""

import asyncio
import logging
import os
from contextlib import asynccontextmanager
from typing import Annotated

import httpx
import vez
from fastapi import Body, FastAPI, HTTPException, Path, Query, Request
from fastapi.responses import JSONResponse

# A real application takes the tenant from the session of its user.
Name = Annotated[str, Path(pattern="^[A-Za-z0-9_-]{1,64}$")]
Seconds = Annotated[int, Query(ge=0, le=60)]

client = vez.AsyncClient(timeout=10)
llm = httpx.AsyncClient(timeout=120)


async def answer(job: vez.Job) -> str:
    """Makes one attempt. What it returns is the result of the job."""
    messages = [{"role": "user", "content": job.json()["prompt"]}]
    body = {"model": os.environ.get("LLM_MODEL"), "messages": messages, "user": job.tenant}
    response = await llm.post(os.environ["LLM_URL"], json=body)
    if response.status_code == 429:
        raise vez.Pause(response.headers.get("Retry-After", 10), "llm:tokens")
    if response.status_code == 400:
        raise vez.Permanent(response.text)
    completion = response.raise_for_status().json()  # Other errors are retried with a backoff.
    job.used["llm:tokens"] = completion["usage"]["total_tokens"]  # Corrects the estimate.
    return completion["choices"][0]["message"]["content"]


async def declare() -> None:
    await client.declare_limit("llm:tokens", rate=3_000, burst=20_000)
    await client.declare_queue("prompts", shared_limits=["llm:tokens"], per_tenant=vez.Limits(concurrency=3))


async def keep_declaring() -> None:
    while True:
        try:
            return await declare()
        except vez.VezError as error:
            if error.code not in ("UNAVAILABLE", "DEADLINE_EXCEEDED"):
                return logging.getLogger("vez").error("%s", error)


@asynccontextmanager
async def lifespan(app: FastAPI):
    declaring = asyncio.create_task(keep_declaring())
    await asyncio.wait([declaring], timeout=5)  # The application also starts while the broker is down.
    async with llm, client:  # At shutdown, the client lets running jobs finish.
        client.consume("prompts", answer, concurrency=100)
        yield
        declaring.cancel()


app = FastAPI(lifespan=lifespan)


@app.exception_handler(vez.VezError)
async def unavailable(request: Request, error: vez.VezError):
    return JSONResponse({"detail": str(error)}, 503)


@app.post("/answers/{tenant}")
async def ask(tenant: Name, prompt: str = Body(embed=True, max_length=50_000), wait: Seconds = 30):
    tokens = {"llm:tokens": len(prompt) // 4 + 500}
    published = await client.publish("prompts", {"prompt": prompt}, tenant=tenant, limits=tokens, keep=3600)
    return await result(tenant, published.id, wait)


@app.get("/answers/{tenant}/{id}")
async def result(tenant: Name, id: Name, wait: Seconds = 30):
    status = await client.lookup("prompts", id=id, tenant=tenant, wait=wait)
    if status.state == "SUCCEEDED":
        return {"answer": status.result}
    if status.state in ("UNKNOWN", "DEAD", "CANCELLED", "EXPIRED"):
        raise HTTPException(404 if status.state == "UNKNOWN" else 502, status.error or status.state)
    return JSONResponse({"state": status.state}, 202, {"Location": f"/answers/{tenant}/{id}"})
