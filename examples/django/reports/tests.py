import io
import os
from unittest import mock

from django.test import SimpleTestCase
from vez import testing
from vez.django import default_task_backend


class ReportsTest(SimpleTestCase):
    def test_renders_an_ordered_report(self):
        broker = self.enterContext(testing.broker())
        self.enterContext(mock.patch.dict(os.environ, VEZ_ADDR=broker.address))
        self.enterContext(mock.patch("reports.tasks.urlopen", return_value=io.BytesIO(b"report 7")))

        id = self.client.post("/reports/acme/7").json()["id"]
        broker.drain("reports", default_task_backend.handle)

        self.assertEqual(self.client.get(f"/reports/{id}").json(), {"status": "SUCCESSFUL", "report": "report 7"})
