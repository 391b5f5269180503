from django.db import models


class Upload(models.Model):
    tenant = models.CharField(max_length=100)
    reply_to = models.EmailField()
    content = models.TextField()
    result_id = models.TextField()


class Contact(models.Model):
    pk = models.CompositePrimaryKey("tenant", "email")
    tenant = models.CharField(max_length=100)
    email = models.EmailField()
    name = models.TextField()
