from django.http import Http404, JsonResponse
from django.tasks import TaskResultStatus
from django.tasks.exceptions import TaskResultDoesNotExist
from django.urls import include, path
from django.views.decorators.http import require_POST

from .tasks import render


@require_POST
def order(request, tenant, number):
    return JsonResponse({"id": render.enqueue(tenant, number).id})


def status(request, id):
    try:
        result = render.get_result(id)
    except TaskResultDoesNotExist:
        raise Http404 from None
    is_done = result.status == TaskResultStatus.SUCCESSFUL
    return JsonResponse({"status": result.status, "report": result.return_value if is_done else None})


urlpatterns = [
    path("reports/<tenant>/<int:number>", order),
    path("reports/<id>", status),
    path("imports/", include("contacts.urls")),
]
