import csv
import io

import vez
from django.core.mail import send_mail
from vez.django import TaskContext, task

from .models import Contact, Upload

CHUNK = 100


@task(queue_name="imports", takes_context=True)
def import_contacts(context: TaskContext, tenant: str, upload_id: int) -> None:
    """A retry resumes at the last reported progress. It may repeat a few chunks, so inserts ignore known contacts."""
    job, upload = context.job, Upload.objects.get(id=upload_id)
    reader = csv.DictReader(io.StringIO(upload.content), restval="")
    if not {"name", "email"} <= set(reader.fieldnames or []):
        raise vez.Permanent("the file needs the columns name and email")
    contacts = [Contact(tenant=tenant, name=row["name"], email=row["email"]) for row in reader]

    for start in range(job.progress["done"] if job.progress else 0, len(contacts), CHUNK):
        job.check_stop()
        chunk = Contact.objects.bulk_create(contacts[start : start + CHUNK], ignore_conflicts=True)
        job.set_progress({"done": start + len(chunk), "total": len(contacts)})

    job.chain(send_summary.message(tenant, upload.reply_to, len(contacts)))


@task(queue_name="imports", max_attempts=10)
def send_summary(tenant: str, address: str, count: int) -> None:
    send_mail("Your import has finished", f"Imported {count} contacts for {tenant}.", None, [address])
