# The lab's cluster DNS: dns.sh ADDRESS. Like CoreDNS, it names the pods of a headless Service while their endpoints count as ready.
set -eu
hosts=/run/cluster.hosts
template='{{range $slice := .items}}{{range .endpoints}}{{if and .hostname .conditions.ready -}}
  {{index .addresses 0}} {{.hostname}}.{{index $slice.metadata.labels "kubernetes.io/service-name"}}.{{$slice.metadata.namespace}}.svc.cluster.local
{{end}}{{end}}{{end}}'

touch $hosts
dnsmasq --conf-file=/dev/null --user=root --pid-file=/run/dnsmasq.pid --listen-address="$1" --bind-interfaces \
  --no-resolv --no-hosts --local=/#/ --addn-hosts=$hosts
kubectl get endpointslices --all-namespaces --watch --output name | while read -r _; do
  kubectl get endpointslices --all-namespaces --output go-template="$template" >$hosts.new
  mv $hosts.new $hosts
  kill -HUP "$(cat /run/dnsmasq.pid)"
done
