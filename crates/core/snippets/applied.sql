-- Once: remember each update that has been applied.
CREATE TABLE applied (key text PRIMARY KEY);

-- Run this in the same transaction as the write, before it. Key $1 names
-- the update, such as its job's ID, and is the same on every attempt.
INSERT INTO applied (key) VALUES ($1) ON CONFLICT DO NOTHING;

-- 0 rows: it was applied before, so skip the write and report success.
-- If the write is rejected, roll back, so that the key is not kept.
