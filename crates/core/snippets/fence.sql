-- Once: let each row remember the highest token that it has seen.
ALTER TABLE report ADD COLUMN fence bigint NOT NULL DEFAULT 0;

-- Read row $1 with token $2. This raises the fence, so that no earlier
-- holder can write between your read and your write.
UPDATE report SET fence = $2 WHERE id = $1 AND fence <= $2 RETURNING body;

-- Write $3, with or without a read before it.
UPDATE report SET body = $3, fence = $2 WHERE id = $1 AND fence <= $2;

-- 0 rows from either: a later holder took over, or the row is missing.
