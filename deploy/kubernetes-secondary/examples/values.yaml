# Helm values for the two example networks.
mode: secondary
pools:
  - lan=192.0.2.0/24,block=28,gateway=192.0.2.254,exclude=192.0.2.0/25,routes=none
  - storage=10.250.0.0/20,gateway=none,routes=none
