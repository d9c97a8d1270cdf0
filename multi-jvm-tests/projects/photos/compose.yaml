# A photo library: its directories are named in .env, and none exists before the first start.
name: photos
services:
  server:
    container_name: photos_server
    image: nginx:stable
    env_file: [.env]
    environment: {RELEASE: "${RELEASE:-1}"}
    volumes:
      - ${UPLOAD_LOCATION}:/srv/library
      - ./site.conf:/etc/nginx/conf.d/default.conf:ro
      - /etc/localtime:/etc/localtime:ro
    ports: ["2283:80"]
    depends_on: [database]
    restart: always
  worker:
    container_name: photos_worker
    image: database:latest
    command: sleep 1000d
    init: true
    environment:
      PGHOST: photos_postgres
      PGUSER: postgres
      PGPASSWORD: ${DB_PASSWORD}
    volumes: ["${UPLOAD_LOCATION}:/srv/library"]
    restart: always
  database:
    container_name: photos_postgres
    image: database:latest
    environment:
      POSTGRES_PASSWORD: ${DB_PASSWORD:?set it in .env}
      RELEASE: ${RELEASE:-1}
    volumes: ["${DB_DATA_LOCATION}:/var/lib/postgresql/data"]
    shm_size: 128mb
    restart: always
