from django import forms
from django.db import transaction
from django.http import Http404
from django.shortcuts import get_object_or_404, redirect, render
from django.tasks.exceptions import TaskResultDoesNotExist
from django.urls import path

from .models import Upload
from .tasks import import_contacts


class UploadForm(forms.Form):
    file = forms.FileField()
    reply_to = forms.EmailField()


def start(request, tenant):
    form = UploadForm(request.POST or None, request.FILES or None)
    if not form.is_valid():
        return render(request, "start.html", {"form": form})
    content = form.cleaned_data["file"].read().decode("utf-8-sig", errors="replace")
    with transaction.atomic():  # The task is published after the commit, so it always finds its upload.
        upload = Upload.objects.create(tenant=tenant, reply_to=form.cleaned_data["reply_to"], content=content)
        upload.result_id = import_contacts.enqueue(tenant, upload.id).id
        upload.save(update_fields=["result_id"])
    return redirect(progress, tenant, upload.id)


def progress(request, tenant, id):
    upload = get_object_or_404(Upload.objects.only("result_id"), tenant=tenant, id=id)
    try:
        result = import_contacts.get_result(upload.result_id)
    except TaskResultDoesNotExist:
        raise Http404 from None
    if request.method == "POST":
        result.cancel()
        return redirect(request.path)
    return render(request, "progress.html", {"result": result})


urlpatterns = [path("<slug:tenant>", start), path("<slug:tenant>/<int:id>", progress)]
