"""Notes in PostgreSQL: GET / lists them, POST / adds one. Redis, if there is one, counts readers."""

import os
import socket

import psycopg2

TITLE = "My notes"
DATABASE = None
CACHE = None
if "CACHE" in os.environ:
    import redis

    CACHE = redis.Redis(host=os.environ["CACHE"], socket_timeout=5)


def query(text, *values):
    """Runs a query on the worker's connection, and once more on a new one if that has broken."""
    global DATABASE
    for last in (False, True):
        try:
            if DATABASE is None:
                with open("/run/secrets/db-password", encoding="utf-8") as file:
                    DATABASE = psycopg2.connect(
                        host="db", user="notes", dbname="notes", password=file.read().strip(), connect_timeout=5
                    )
                DATABASE.autocommit = True
                query("create table if not exists notes (id serial primary key, text text not null)")
            with DATABASE.cursor() as cursor:
                cursor.execute(text, values)
                return cursor.fetchall() if cursor.description else []
        except psycopg2.OperationalError:
            DATABASE = None
            if last:
                raise


def application(request, start_response):
    """Answers a request (WSGI)."""
    if request["PATH_INFO"] == "/health":
        # Without the database: restarting the application would not bring that back.
        lines = ["ok"]
    elif request["REQUEST_METHOD"] == "POST":
        text = request["wsgi.input"].read(int(request.get("CONTENT_LENGTH") or 0)).decode()
        lines = [str(query("insert into notes (text) values (%s) returning id", text)[0][0])]
    else:
        lines = [
            TITLE,
            f"release {os.environ.get('RELEASE', 'latest')} on {socket.gethostname()}",
            f"client {request.get('HTTP_X_FORWARDED_FOR', request['REMOTE_ADDR'])}",
        ]
        lines += [f"reader {CACHE.incr('readers')}"] if CACHE else []
        lines += [text for (text,) in query("select text from notes order by id desc limit 10")]
    start_response("200 OK", [("Content-Type", "text/plain; charset=utf-8")])
    return ["\n".join(lines + [""]).encode()]
