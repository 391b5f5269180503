"""A Django app whose migration creates the table ``vez_outbox``. See docs/guides/django.md."""
