"""A Django project that only mounts the views of djoser."""
SECRET_KEY = 'test'
ALLOWED_HOSTS = ['*']
INSTALLED_APPS = ['django.contrib.auth', 'django.contrib.contenttypes', 'rest_framework.authtoken', 'djoser']
DATABASES = {'default': {'ENGINE': 'django.db.backends.postgresql', 'USER': 'postgres', 'NAME': 'app'}}
MIDDLEWARE = []
ROOT_URLCONF = 'djoser.urls'
