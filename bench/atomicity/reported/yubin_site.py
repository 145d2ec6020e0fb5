"""A Django project whose view sends a mail through django-yubin within a transaction."""
from celery import Celery
from django.core.mail import send_mail
from django.db import transaction
from django.http import HttpResponse
from django.urls import path

SECRET_KEY = 'test'
ALLOWED_HOSTS = ['*']
USE_TZ = True
INSTALLED_APPS = ['django_yubin']
DATABASES = {'default': {'ENGINE': 'django.db.backends.postgresql', 'USER': 'postgres', 'NAME': 'app'}}
EMAIL_BACKEND = 'django_yubin.backends.QueuedEmailBackend'
MAILER_USE_BACKEND = 'django.core.mail.backends.dummy.EmailBackend'
ROOT_URLCONF = __name__

app = Celery(include=['django_yubin.tasks'])
app.set_default()


@transaction.atomic
def invite(request, name):
    send_mail('Invitation', 'Welcome!', 'team@example.org', [f'{name}@example.org'])
    return HttpResponse(status=204)


def wait_for_worker(request):
    while not app.control.ping():
        pass
    return HttpResponse(status=204)


urlpatterns = [path('invite/<name>', invite), path('ready', wait_for_worker)]
