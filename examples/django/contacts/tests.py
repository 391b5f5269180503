import io
import os
from unittest import mock

from django.conf import settings
from django.core import mail
from django.test import TestCase, override_settings
from vez import testing
from vez.django import default_task_backend

from .models import Contact

CSV = "name,email\n" + "".join(f"User {number},user{number}@example.com\n" for number in range(250))
without_broker = override_settings(TASKS={"default": {**settings.TASKS["default"], "BACKEND": "vez.django.TestBackend"}})


class ImportTest(TestCase):
    def upload(self, tenant, content):
        return self.client.post(f"/imports/{tenant}", {"file": io.StringIO(content), "reply_to": "ann@example.com"}).url

    def assert_imported(self, page):
        self.assertContains(self.client.get(page), '<progress value="250" max="250">')
        self.assertEqual(Contact.objects.count(), 250)
        self.assertEqual([each.body for each in mail.outbox], ["Imported 250 contacts for acme."])

    @without_broker
    def test_imports_a_file(self):
        self.assert_imported(self.upload("acme", CSV))

    @without_broker
    def test_rejects_other_columns(self):
        with self.assertLogs("vez", "ERROR"):
            page = self.upload("acme", "phone\n1")
        self.assertContains(self.client.get(page), "needs the columns")
        self.assertEqual(mail.outbox, [])

    def test_cancels_one_of_two_imports(self):
        broker = self.enterContext(testing.broker())
        self.enterContext(mock.patch.dict(os.environ, VEZ_ADDR=broker.address))
        with self.captureOnCommitCallbacks(execute=True):
            page, cancelled = self.upload("acme", CSV), self.upload("zenith", CSV)

        self.assertContains(self.client.post(cancelled, follow=True), "cancelled")
        broker.drain("imports", default_task_backend.handle)

        self.assert_imported(page)
