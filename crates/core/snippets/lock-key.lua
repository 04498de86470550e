-- EVAL <this script> 2 <lock key> <data key> <the lock's random value> <body>
if redis.call('GET', KEYS[1]) ~= ARGV[1] then
  return 0 -- the lock was lost: discard the result, lock again and start over
end
redis.call('SET', KEYS[2], ARGV[2])
return 1
