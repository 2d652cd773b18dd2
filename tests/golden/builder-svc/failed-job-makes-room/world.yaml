# Its time has come: the failed Job goes, the next look makes a new one.
{"world": {"root": {"kind": "API", "namespace": "shop", "name": "online-store"}}}
---
{
 "apiVersion": "wso2.com/v1alpha1",
 "kind": "API",
 "metadata": {
  "name": "online-store",
  "namespace": "shop",
  "uid": "uid-api",
  "generation": 1,
  "resourceVersion": "10"
 },
 "spec": {
  "replicas": 1,
  "definition": {
   "configmapName": "online-store-swagger"
  }
 }
}
---
{
 "apiVersion": "v1",
 "kind": "ConfigMap",
 "metadata": {
  "name": "online-store-dockerfile",
  "namespace": "shop",
  "uid": "uid-map",
  "resourceVersion": "20",
  "annotations": {
   "apim.wso2.com/build": "{\"inputHash\": \"aaaaaaaabbbbbbbbccccccccddddddddeeeeeeeeffffffff0000000011111111\", \"contractSha256\": \"99999999bbbbbbbbccccccccddddddddeeeeeeeeffffffff0000000011111111\", \"image\": \"reg.example:5000/gw/shop.online-store:v1.0.0-aaaaaaaabbbb\", \"definitions\": [\"online-store-swagger-mgw\"], \"generation\": 1}",
   "apim.wso2.com/build-result": "{\"state\": \"failed\", \"inputHash\": \"aaaaaaaabbbbbbbbccccccccddddddddeeeeeeeeffffffff0000000011111111\", \"image\": \"reg.example:5000/gw/shop.online-store:v1.0.0-aaaaaaaabbbb\", \"reason\": \"BuildFailed\", \"message\": \"proof failed\", \"job\": \"online-store-kaniko\", \"jobUid\": \"uid-job\", \"attempts\": 1, \"retryAt\": 1795435190, \"config\": \"CONFIG\"}"
  }
 },
 "data": {
  "Dockerfile": "FROM x"
 }
}
---
{
 "apiVersion": "v1",
 "kind": "ConfigMap",
 "metadata": {
  "name": "controller-config",
  "namespace": "wso2-system",
  "resourceVersion": "5"
 },
 "data": {
  "dockerRegistry": "http://reg.example:5000/gw",
  "kanikoImg": "reg.example:5000/kaniko:v1"
 }
}
---
{
 "apiVersion": "batch/v1",
 "kind": "Job",
 "metadata": {
  "name": "online-store-kaniko",
  "namespace": "shop",
  "uid": "uid-job",
  "labels": {
   "apim.wso2.com/owner-kind": "api",
   "apim.wso2.com/owner": "online-store",
   "app.kubernetes.io/part-of": "apim.wso2.com",
   "apim.wso2.com/input-hash": "aaaaaaaabbbbbbbbccccccccddddddddeeeeeeee"
  },
  "annotations": {
   "apim.wso2.com/image": "reg.example:5000/gw/shop.online-store:v1.0.0-aaaaaaaabbbb"
  },
  "ownerReferences": [
   {
    "apiVersion": "wso2.com/v1alpha1",
    "kind": "API",
    "name": "online-store",
    "uid": "uid-api",
    "controller": true
   }
  ]
 },
 "spec": {},
 "status": {
  "conditions": [
   {
    "type": "Failed",
    "status": "True",
    "reason": "BackoffLimitExceeded"
   }
  ]
 }
}
---
{
 "apiVersion": "v1",
 "kind": "Pod",
 "metadata": {
  "name": "online-store-kaniko-x",
  "namespace": "shop",
  "labels": {
   "batch.kubernetes.io/job-name": "online-store-kaniko"
  }
 },
 "status": {
  "containerStatuses": [
   {
    "state": {
     "terminated": {
      "exitCode": 1,
      "reason": "Error",
      "message": "x"
     }
    }
   }
  ]
 }
}
