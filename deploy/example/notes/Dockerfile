FROM debian:12-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends gunicorn python3-psycopg2 \
 && rm -rf /var/lib/apt/lists/*
WORKDIR /app
COPY notes.py .
USER www-data
CMD ["gunicorn", "--bind=0.0.0.0:8000", "--workers=2", "--preload", "--worker-tmp-dir=/dev/shm", "notes:application"]
