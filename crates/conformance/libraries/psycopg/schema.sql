CREATE TABLE report (id text PRIMARY KEY, body text);
CREATE SEQUENCE fence;
