from django.db import migrations, models


class Migration(migrations.Migration):
    operations = (
        migrations.CreateModel(
            "Upload",
            [
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("tenant", models.CharField(max_length=100)),
                ("reply_to", models.EmailField()),
                ("content", models.TextField()),
                ("result_id", models.TextField()),
            ],
        ),
        migrations.CreateModel(
            "Contact",
            [
                ("pk", models.CompositePrimaryKey("tenant", "email", serialize=False)),
                ("tenant", models.CharField(max_length=100)),
                ("email", models.EmailField()),
                ("name", models.TextField()),
            ],
        ),
    )
