-- EVAL <this script> 2 <lock key> <data key> <the lock's random value> <body>
if redis.call('GET', KEYS[1]) ~= ARGV[1] then
  return 0 -- start over; turn off your client's retries, or this can follow a success
end
redis.call('SET', KEYS[2], ARGV[2])
return 1
