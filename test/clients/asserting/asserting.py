# Makes one assertion of each kind with the Python SDK of Antithesis.
import sys

from antithesis.assertions import always, reachable, sometimes, unreachable

sometimes(True, "a block is full", {})
sometimes(False, "a peer is banned", {})
reachable("the node starts", {})
always("violate" not in sys.argv, "the balance is not negative", {"balance": -3})
if "violate" in sys.argv:
    unreachable("the store is corrupt", {})
