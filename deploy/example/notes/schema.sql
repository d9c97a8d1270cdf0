-- Runs before each release, so each statement must be safe to repeat, and must suit the old release too.
create table if not exists notes (id serial primary key, text text not null);
