from urllib.parse import quote
from urllib.request import urlopen

from django.conf import settings
from vez.django import task


@task(queue_name="reports")
def render(tenant: str, number: int) -> str:
    """The parameter `tenant` names the tenant. An exception is retried with a backoff."""
    with urlopen(f"{settings.RENDERER_URL}/{quote(tenant)}/{number}", timeout=60) as response:
        return response.read().decode()
