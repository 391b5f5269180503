import os
from pathlib import Path

import vez

SECRET_KEY = "only for this example"
ALLOWED_HOSTS = ["localhost", "127.0.0.1"]
ROOT_URLCONF = "reports.urls"
RENDERER_URL = os.environ.get("RENDERER_URL", "http://localhost:9000")

DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": Path(__file__).parents[1] / "db.sqlite3"}}
TEMPLATES = [{"BACKEND": "django.template.backends.django.DjangoTemplates", "APP_DIRS": True}]
EMAIL_BACKEND = "django.core.mail.backends.console.EmailBackend"

INSTALLED_APPS = ["vez.django", "contacts", "reports"]
TASKS = {
    "default": {
        "BACKEND": "vez.django.Backend",
        "QUEUES": ["imports", "reports"],
        "OPTIONS": {"queues": {"reports": {"per_tenant": vez.Limits(concurrency=3)}}},
    }
}
