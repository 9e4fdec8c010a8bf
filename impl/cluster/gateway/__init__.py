"""etcd's JSON gateway, which maps a path and a body to a response. Start at
:mod:`.request_dispatch`."""
