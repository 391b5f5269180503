from django.apps import AppConfig


class OutboxConfig(AppConfig):
    name = "vez.django.outbox"
    label = "vez_outbox"
