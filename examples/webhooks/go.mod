module example.com/webhooks

go 1.22

replace example.com/vez => ../../clients/go
