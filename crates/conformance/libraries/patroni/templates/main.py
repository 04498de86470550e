import json
import subprocess
import sys
import urllib.request
from pathlib import Path

from patroni.config import Config
from patroni.dcs import get_dcs

CHANGES = """
# template: In patronictl edit-config
"""

directory = Path(__file__).parent
path = directory / "patroni.yml"
path.write_text(json.dumps({
    "scope": "report",
    "name": "A",
    "etcd3": {"hosts": sys.argv[1]},
    "postgresql": {"data_dir": str(directory / "data")},
}))
config = Config(str(path))
dcs = get_dcs(config)
# The template must replace each of these values.
dcs.set_config_value(json.dumps({"ttl": 99, "loop_wait": 9, "retry_timeout": 9}))
patronictl = Path(sys.executable).with_name("patronictl")
subprocess.run([patronictl, "--config-file", path, "edit-config", "--apply", "-", "--force", "--quiet"],
               input=CHANGES, text=True, stdout=sys.stderr, check=True)

# Patroni's main loop makes these calls. The first one adjusts values that break its rules.
config.set_dynamic_configuration(dcs.get_cluster().config)
dcs.reload_config(config)
dcs.attempt_to_acquire_leader()

lease = json.dumps({"ID": dcs.get_cluster().leader.session}).encode()
opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
with opener.open(f"http://{sys.argv[1]}/v3/lease/timetolive", lease) as response:
    print("granted TTL", json.load(response)["grantedTTL"])
print("loop_wait", config["loop_wait"])
print("retry_timeout", config["retry_timeout"])
