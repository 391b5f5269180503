module example.com/webhooks

go 1.19

replace example.com/vez => ../../clients/go
