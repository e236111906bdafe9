{
 "listen": "127.0.0.1:0",
 "clusters": [
  {
   "name": "fake",
   "url": "http://BROKER_ADDRESS",
   "namespaces": {
    "exclude": [
     "acme/quota"
    ]
   }
  }
 ],
 "poll": {
  "interval": "300ms",
  "topic_requests_per_second": "1000",
  "metadata_requests_per_second": "1000"
 },
 "state": {
  "path": "/etc/tidemark/state"
 },
 "detect": {
  "overrides": [
   {
    "subscription": "archiver",
    "abandoned_after": "60d"
   }
  ]
 },
 "owners": [
  {
   "group": "web-*",
   "owner": "storefront"
  }
 ],
 "silences": [
  {
   "subscription": "export",
   "reason": "read once a year"
  }
 ]
}
